namespace Keelson.Client.Connections;

/// <summary>Certificates or a key.</summary>
/// <param name="Text">As PEM; empty for none.</param>
/// <param name="Path">The file that it came from, which others may renew; empty if there is none.</param>
internal sealed record PemSource(string Text, string Path = "")
{
    public static PemSource None { get; } = new("");

    /// <summary>An empty file is an error, since without a CA the system's roots would be trusted.</summary>
    /// <exception cref="IOException">The file cannot be read, or is empty.</exception>
    public static PemSource Read(string path) => File.ReadAllText(path) is { Length: > 0 } text
        ? new PemSource(text, path)
        : throw new IOException($"the file {path} is empty");

    /// <inheritdoc cref="Read"/>
    public string ReadAgain() => Path.Length == 0 ? Text : Read(Path).Text;
}
