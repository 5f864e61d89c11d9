using System.CommandLine;
using Keelson.ApiServer;
using Keelson.Cli.Help;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>The flags of the API server that <c>keelson up</c> and <c>keelson apiserver</c> share.</summary>
internal static class ApiFlags
{
    public const int DefaultPort = 6443;

    private static readonly Option<string?> TokenFile = Define.Flag<string?>(
        "--token-auth-file", "CSV file of static tokens: token,user,uid,\"group1,group2\".")
        .Shared(FlagSharing.ComparedFile);

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Common, ApiAddressFlags.Bound, ApiAddressFlags.Advertised, ApiAddressFlags.Names);
        command.AddFlags(HelpGroup.Network, ServiceRangeFlags.Addresses, ServiceRangeFlags.NodePorts);
        command.AddFlags(HelpGroup.Access, TokenFile);
        AccessFlags.AddTo(command);
        FlowFlags.AddTo(command);
        RetentionFlags.AddTo(command);
        AuditFlags.AddTo(command);
        AdmissionFlags.AddTo(command);
        command.AddFlags(HelpGroup.Api, ApiAddressFlags.InsecureNodes);
        EncryptionFlags.AddTo(command);
    }

    public static ApiServerOptions WithFlags(this ApiServerOptions options, ParseResult flags) => (options with
    {
        TokenFile = flags.GetValue(TokenFile),
        Access = AccessFlags.Read(flags),
        Audit = AuditFlags.Read(flags),
        Encryption = EncryptionFlags.Read(flags),
        Admission = AdmissionFlags.Read(flags),
    }).WithFlowControl(flags).WithServiceRanges(flags).WithTls(flags).WithRetention(flags);
}
