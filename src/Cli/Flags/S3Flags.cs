using System.CommandLine;
using Keelson.Cli.Backups;
using Keelson.Cli.Help;

namespace Keelson.Cli.Flags;

/// <summary>How a master, or <c>keelson restore</c>, reaches encrypted backups in S3.</summary>
internal sealed class S3Flags
{
    public const string KeyFile = "--backup-key-file";
    public const string CredentialsFile = "--backup-s3-credentials-file";

    private readonly Option<string?> _key =
        Define.Flag<string?>(KeyFile, "File with the random text that encrypts backups in S3.");

    private readonly Option<string> _endpoint =
        Define.Flag<string>("--backup-s3-endpoint", "URL of an S3 service other than Amazon's.").Accepting(
            IsEndpoint, "a URL such as https://s3.example.com");

    private readonly Option<string?> _region =
        Define.Flag<string?>("--backup-s3-region", "Region of the bucket. Defaults to us-east-1.");

    private readonly Option<string?> _credentials = Define.Flag<string?>(
        CredentialsFile, "AWS credentials file. Defaults to the usual sources, such as an instance's role.");

    public Option[] Options => [_key, _endpoint, _region, _credentials];

    public void AddTo(Command command, HelpGroup group) => command.AddFlags(group, Options);

    /// <param name="configured">The value of a flag that the command line lacks; null for none.</param>
    /// <exception cref="FormatException">There is none.</exception>
    public string ReadKeyFile(ParseResult flags, Func<string, string?> configured) => Path.GetFullPath(
        flags.GetValue(_key) ?? configured(KeyFile)
        ?? throw new FormatException($"backups in S3 are encrypted, and need {KeyFile}"));

    /// <inheritdoc cref="ReadKeyFile"/>
    public S3Location Read(ParseResult flags, string url, Func<string, string?> configured)
    {
        var place = S3Location.Parse(url, ReadKeyFile(flags, configured));
        string? endpoint = flags.GetValue(_endpoint) ?? configured(_endpoint.Name);
        return place with
        {
            Endpoint = endpoint is null ? null
                : IsEndpoint(endpoint) ? new Uri(endpoint)
                : throw new FormatException($"{_endpoint.Name} takes a URL, not \"{endpoint}\""),
            Region = flags.GetValue(_region) ?? configured(_region.Name) ?? place.Region,
            CredentialsFile = (flags.GetValue(_credentials) ?? configured(CredentialsFile)) is { } file
                ? Path.GetFullPath(file)
                : null,
        };
    }

    private static bool IsEndpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https";
}
