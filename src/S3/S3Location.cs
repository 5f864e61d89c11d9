namespace Keelson.S3;

/// <summary>A place for backups in an S3 service, and how to reach it.</summary>
/// <param name="Bucket">The name of a bucket that exists.</param>
/// <param name="Prefix">The folder in it, such as <c>shop/orders</c>. Give each store or cluster its own.</param>
/// <param name="KeyFile">Has at least 32 random characters, which encrypt the backups. Keep a copy elsewhere.</param>
public sealed record S3Location(string Bucket, string Prefix, string KeyFile)
{
    internal const string Scheme = "s3://";

    /// <summary>The URL of the service; null for Amazon's.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>
    /// The bucket's region. Unless it is set, that of AWS's variables or profile comes before us-east-1. A service that
    /// names another region is followed.
    /// </summary>
    public string Region { get => GivenRegion ?? "us-east-1"; init => GivenRegion = value; }

    /// <summary>Where requests name the bucket.</summary>
    public S3AddressingStyle AddressingStyle { get; init; }

    /// <summary>
    /// A file in AWS's format with the profile <c>default</c>, or that of AWS_PROFILE; null for the usual sources of
    /// AWS credentials, such as the environment, a web identity or an instance's role.
    /// </summary>
    public string? CredentialsFile { get; init; }

    internal string? GivenRegion { get; init => field = string.IsNullOrWhiteSpace(value) ? null : value; }

    internal Func<string, string?> ReadVariable { get; init; } = Environment.GetEnvironmentVariable;

    /// <summary>The prefix without slashes around it. For a restore, it may be an object's whole key.</summary>
    internal string Key => Prefix.Trim('/');

    /// <summary>What the names of the objects in it begin with.</summary>
    internal string Folder => Key.Length == 0 ? "" : $"{Key}/";

    internal static bool IsUrl(string text) => text.StartsWith(Scheme, StringComparison.Ordinal)
        && text[Scheme.Length..] is [not '/', ..];

    internal static S3Location Parse(string url, string keyFile)
    {
        string[] parts = url[Scheme.Length..].Split('/', 2);
        return new S3Location(parts[0], parts.ElementAtOrDefault(1) ?? "", keyFile);
    }

    internal static S3AddressingStyle ParseStyle(string? text) => text switch
    {
        "path" => S3AddressingStyle.Path,
        "virtual" => S3AddressingStyle.Virtual,
        _ => S3AddressingStyle.Auto,
    };

    internal string UrlOf(string key) => $"{Scheme}{Bucket}/{key}";
}
