using System.Runtime.InteropServices;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>The version of the Kubernetes API that this server implements.</summary>
internal static class ServedApi
{
    /// <summary>Kubernetes' version, and Keelson's own as its build.</summary>
    public static readonly string Version =
        $"v1.34.0+keelson.{typeof(ServedApi).Assembly.GetName().Version?.ToString(3)}";

    /// <summary>/version, readable for everyone.</summary>
    public static Response Describe()
    {
        var content = new PooledBuffer();
        var json = new JsonWriter(content);
        json.Raw("{\"major\":\"1\",\"minor\":\"34\",\"emulationMajor\":\"1\",\"emulationMinor\":\"34\""u8);
        json.Raw(",\"minCompatibilityMajor\":\"1\",\"minCompatibilityMinor\":\"33\",\"gitVersion\":"u8);
        json.Text(Version);
        json.Raw(",\"gitCommit\":\"\",\"gitTreeState\":\"clean\",\"buildDate\":\"\",\"goVersion\":\"\""u8);
        json.Property("\"compiler\":"u8);
        json.Text(RuntimeInformation.FrameworkDescription);
        json.Raw(",\"platform\":"u8);
        json.Text($"linux/{(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64")}");
        json.EndObject();
        return new DocumentResponse(content);
    }
}
