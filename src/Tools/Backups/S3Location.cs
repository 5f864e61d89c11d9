namespace Keelson.Tools.Backups;

/// <summary>A place in an S3 service, and how to reach it.</summary>
/// <param name="Key">An object's key, or the prefix of several keys; without slashes around it.</param>
/// <param name="KeyFile">Has the key that encrypts the backups there.</param>
internal sealed record S3Location(string Bucket, string Key, string KeyFile)
{
    public const string Scheme = "s3://";

    /// <summary>The URL of the service; null for Amazon's.</summary>
    public Uri? Endpoint { get; init; }

    public string Region { get; init; } = "us-east-1";

    /// <summary>Null for the usual sources of AWS credentials, such as an instance's role.</summary>
    public string? CredentialsFile { get; init; }

    /// <summary>What the names of the objects in it begin with.</summary>
    public string Folder => Key.Length == 0 ? "" : $"{Key}/";

    public static bool IsUrl(string text) => text.StartsWith(Scheme, StringComparison.Ordinal)
        && text[Scheme.Length..] is [not '/', ..];

    public static S3Location Parse(string url, string keyFile)
    {
        string[] parts = url[Scheme.Length..].Split('/', 2);
        return new S3Location(parts[0], parts.ElementAtOrDefault(1)?.Trim('/') ?? "", keyFile);
    }

    public string UrlOf(string key) => $"{Scheme}{Bucket}/{key}";
}
