using Keelson.EtcdServer.Flags;
using Keelson.S3;

namespace Keelson.Cli.Flags;

/// <summary>How a master, or <c>keelson restore</c>, reaches encrypted backups in S3.</summary>
internal sealed class S3Flags
{
    private const string KeyFile = "--backup-key-file";
    private const string CredentialsFile = "--backup-s3-credentials-file";

    private readonly Option<string?> _key =
        Define.File(KeyFile, "File with the random text that encrypts all backups in the folder and in S3.");

    private readonly Option<string> _endpoint =
        Define.Flag<string>("--backup-s3-endpoint", "URL of an S3 service other than Amazon's.").Accepting(
            BackupFlags.IsEndpoint, "a URL such as https://s3.example.com");

    private readonly Option<string?> _region = Define.Flag<string?>("--backup-s3-region", BackupFlags.RegionHelp);

    private readonly Option<string> _style = Define.Flag<string>("--backup-s3-addressing-style", BackupFlags.StyleHelp)
        .Accepting(BackupFlags.IsStyle, BackupFlags.Styles);

    private readonly Option<string?> _credentials = Define.File(
        CredentialsFile, "AWS credentials file. Defaults to the usual sources, such as an instance's role.");

    public Option[] Options => [_key, _endpoint, _region, _style, _credentials];

    /// <summary>Those that mean nothing without a bucket.</summary>
    public Option[] OfService => [_endpoint, _region, _style, _credentials];

    public void AddTo(Command command, HelpGroup group) => command.AddFlags(group, Options);

    /// <param name="find">Returns the value of an option; null for none.</param>
    public string? FindKeyFile(Func<Option, string?> find) => find(_key) is { } file ? Path.GetFullPath(file) : null;

    /// <inheritdoc cref="FindKeyFile"/>
    /// <exception cref="FormatException">No key file is named.</exception>
    public S3Location Read(string url, Func<Option, string?> find)
    {
        var place = S3Location.Parse(
            url, FindKeyFile(find) ?? throw new FormatException($"backups in S3 are encrypted, and need {KeyFile}"));
        string? endpoint = find(_endpoint);
        return place with
        {
            Endpoint = endpoint is null ? null
                : BackupFlags.IsEndpoint(endpoint) ? new Uri(endpoint)
                : throw new FormatException($"{_endpoint.Name} takes a URL, not \"{endpoint}\""),
            GivenRegion = find(_region),
            AddressingStyle = find(_style) is var style && BackupFlags.IsStyle(style ?? "auto")
                ? S3Location.ParseStyle(style)
                : throw new FormatException($"{_style.Name} takes {BackupFlags.Styles}, not \"{style}\""),
            CredentialsFile = find(_credentials) is { } file ? Path.GetFullPath(file) : null,
        };
    }
}
