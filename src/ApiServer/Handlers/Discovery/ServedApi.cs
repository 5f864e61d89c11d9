using System.Runtime.InteropServices;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>The version of the Kubernetes API that this server implements.</summary>
internal static class ServedApi
{
    /// <summary>
    /// /version, readable for everyone. All of it names the served version, by which charts and clients decide.
    /// </summary>
    public static Response Describe(KubernetesVersion version)
    {
        var content = new PooledBuffer();
        var json = new JsonWriter(content);
        json.BeginObject();
        foreach ((string major, string minor, int number) in new[]
        {
            ("major", "minor", version.Minor),
            ("emulationMajor", "emulationMinor", version.Minor),
            ("minCompatibilityMajor", "minCompatibilityMinor", version.Minor - 1),
        })
        {
            json.Text(major, "1");
            json.Text(minor, $"{number}");
        }

        json.Text("gitVersion", version.ToGitVersion());
        json.Raw(",\"gitCommit\":\"\",\"gitTreeState\":\"clean\",\"buildDate\":\"\",\"goVersion\":\"\""u8);
        json.Property("\"compiler\":"u8);
        json.Text(RuntimeInformation.FrameworkDescription);
        json.Raw(",\"platform\":"u8);
        json.Text($"linux/{(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64")}");
        json.EndObject();
        return new DocumentResponse(content);
    }
}
