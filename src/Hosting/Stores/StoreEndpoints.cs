using Keelson.Base.Codec;

namespace Keelson.Hosting.Stores;

/// <summary>Parses the endpoints of a store in kube-apiserver's syntax: URLs separated by commas.</summary>
internal static class StoreEndpoints
{
    public const string Expected = "http://HOST:PORT, https://HOST:PORT or unix:///PATH, comma-separated";

    public static bool AreValid(string text) => Read(text).All(static uri => uri is not null);

    /// <summary>Null for each invalid URL.</summary>
    public static IReadOnlyList<Uri?> Read(string text) =>
        [.. text.Split(',').Select(static url => ReadOne(IPText.Expand(url.Trim())))];

    private static Uri? ReadOne(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? uri)
        && (uri.Scheme is "http" or "https" ? uri.Host.Length > 0 && uri.PathAndQuery == "/"
            : uri.Scheme == "unix" && uri.AbsolutePath.Length > 1)
        ? uri
        : null;
}
