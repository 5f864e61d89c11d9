using Keelson.ApiServer;
using Keelson.Objects;

namespace Keelson.Cli.Flags;

/// <summary>The flags of the API server that <c>keelson up</c> and <c>keelson apiserver</c> share.</summary>
internal static class ApiFlags
{
    private static readonly Option<string?> TokenFile = Define.File(
        "--token-auth-file", "CSV file of static tokens: token,user,uid,\"group1,group2\".")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string> Version =
        DefineVersion("A new cluster defaults to the newest; an existing one is raised to it, for good.");

    private static readonly Option<string> Validation = Define.Flag<string>(
        FlagNames.Validation, "Make a cluster that began lenient, as after kube-apiserver, strict or lenient.")
        .Accepting(static text => text is "strict" or "lenient", "strict or lenient");

    private static readonly Option<bool> DropsFields = Define.Flag<bool>(
        "--drop-unsupported-fields", "Take over kube-apiserver's data even if objects lose fields.");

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
        command.AddFlags(HelpGroup.Api, Version, Validation, DropsFields, ApiAddressFlags.InsecureNodes);
        EncryptionFlags.AddTo(command);
    }

    public static ApiServerOptions WithFlags(this ApiServerOptions options, ParseResult flags) => (options with
    {
        EmulatedVersion = ReadVersion(flags),
        ValidatesStrictly = flags.GetValue(Validation) is { } mode ? mode == "strict" : null,
        DropsUnsupportedFields = flags.GetValue(DropsFields),
        Flags = Describe(flags),
        TokenFile = flags.GetValue(TokenFile),
        Access = AccessFlags.Read(flags),
        Audit = AuditFlags.Read(flags),
        Encryption = EncryptionFlags.Read(flags),
        Admission = AdmissionFlags.Read(flags),
    }).WithFlowControl(flags).WithServiceRanges(flags).WithTls(flags).WithRetention(flags);

    /// <summary>
    /// The values of the flags above. Others, such as a URL with a password, are not the API server's.
    /// </summary>
    private static Dictionary<string, string> Describe(ParseResult flags)
    {
        var own = new Command("flags");
        AddTo(own);
        return own.Options.ToDictionary(static option => option.Name[2..], option => flags.GetResult(option) switch
        {
            { Tokens.Count: > 0 } given => string.Join(',', given.Tokens.Select(static token => token.Value)),
            { Implicit: false } => "true",
            _ => (option.HasDefaultValue ? option.GetDefaultValue() : null) switch
            {
                IEnumerable<string> list => string.Join(',', list),
                bool isOn => isOn ? "true" : "false",
                var value => $"{value}",
            },
        });
    }

    /// <param name="remark">Ends the flag's help.</param>
    public static Option<string> DefineVersion(string remark) => Define.Flag<string>(
        "--emulated-version",
        $"Kubernetes version to serve, {KubernetesVersion.Oldest} to {KubernetesVersion.Newest}. {remark}")
        .Accepting(
            static text => ParseVersion(text) is not null,
            $"a version from {KubernetesVersion.Oldest} to {KubernetesVersion.Newest}");

    private static KubernetesVersion? ReadVersion(ParseResult flags) =>
        flags.GetValue(Version) is { } text ? ParseVersion(text) : null;

    /// <summary>kube-apiserver also takes "kube=1.36".</summary>
    private static KubernetesVersion? ParseVersion(string text) =>
        KubernetesVersion.TryParse(text.Replace("kube=", "", StringComparison.Ordinal), out KubernetesVersion version)
        && version.IsSupported ? version : null;
}
