namespace Keelson.StoreServer.Options;

/// <summary>The flags of a server's continuous backup; empty where they are not given.</summary>
internal sealed record BackupSettings
{
    public string Directory { get; init; } = "";

    public string S3Url { get; init; } = "";

    public string S3Endpoint { get; init; } = "";

    public string S3Region { get; init; } = "";

    public string S3AddressingStyle { get; init; } = "";

    public string S3CredentialsFile { get; init; } = "";

    public string KeyFile { get; init; } = "";

    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(2);
}
