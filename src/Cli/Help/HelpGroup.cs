namespace Keelson.Cli.Help;

/// <summary>The sections of a help page, in their order.</summary>
internal enum HelpGroup
{
    Common,
    Cluster,
    Machines,
    Components,
    Api,
    Admission,
    Node,
    KubeletApi,
    Network,
    Controllers,
    Store,
    Access,
    Oidc,
    RequestHeaders,
    ServiceAccounts,
    Signing,
    Audit,
    Serving,
    Connection,
    Destination,
    Backup,
}
