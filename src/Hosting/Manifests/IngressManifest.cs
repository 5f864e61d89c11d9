using Keelson.Hosting.Machines;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// The manifest of the Ingress controller. It is a file, so that <c>kubectl delete -f</c> can undo it.
/// </summary>
internal static class IngressManifest
{
    private static readonly HintFile File = new("ingress.yaml");

    /// <returns>The manifest's path.</returns>
    public static string Write(string directory, Action<string> warn)
    {
        using var text = new StreamReader(typeof(IngressManifest).Assembly.GetManifestResourceStream("traefik.yaml")!);
        File.TryWrite(directory, [text.ReadToEnd().TrimEnd()], warn);
        return File.PathIn(directory);
    }
}
