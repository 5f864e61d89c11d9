namespace Keelson.NodeAgent.Checks;

/// <summary>What came of trying one thing that users need (docs/formats/checks.md).</summary>
/// <param name="Kind">One of <see cref="CheckKinds"/>. A later release may add kinds.</param>
/// <param name="Target">What was tried, such as an address or a pod; empty if the kind says it all.</param>
/// <param name="Detail">Why it failed or was skipped.</param>
internal sealed record CheckResult(string Kind, CheckOutcome Outcome, string Target, string Detail)
{
    /// <param name="error">Null if it passed.</param>
    public static CheckResult Of(string kind, string target, string? error) =>
        new(kind, error is null ? CheckOutcome.Passed : CheckOutcome.Failed, target, error ?? "");

    public static CheckResult Skip(string kind, string reason) => new(kind, CheckOutcome.Skipped, "", reason);
}

internal enum CheckOutcome
{
    Passed,
    Skipped,
    Failed,
}

internal static class CheckKinds
{
    public const string Write = "write";
    public const string Admission = "admission";
    public const string Webhook = "webhook";
    public const string Access = "access";
    public const string Token = "token";
    public const string TokenKey = "tokenKey";
    public const string Roles = "roles";
    public const string Controllers = "controllers";
    public const string Scheduler = "scheduler";
    public const string Sandbox = "sandbox";
    public const string Folder = "folder";
    public const string Link = "link";
    public const string Dns = "dns";
    public const string FormerDns = "formerDns";
    public const string Service = "service";
    public const string NewService = "newService";
    public const string NewName = "newName";
    public const string UsersService = "usersService";
    public const string Ingress = "ingress";
    public const string Pod = "pod";
    public const string Connection = "connection";
    public const string LargePackets = "largePackets";
    public const string Datagrams = "datagrams";
    public const string Loss = "loss";
    public const string Resolvers = "resolvers";
    public const string Exit = "exit";
    public const string DefaultRoute = "defaultRoute";
    public const string NodePort = "nodePort";

    // These name what may have caused another failure.
    public const string Forwarding = "forwarding";
    public const string RoutingTable = "routingTable";
    public const string Overlap = "overlap";
    public const string Tracking = "tracking";
    public const string Firewall = "firewall";
    public const string DnsService = "dnsService";
    public const string Processes = "processes";
    public const string Inodes = "inodes";
}
