using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The program as a network plugin that a container runtime calls (CNI specification 0.3 to 1.1).</summary>
public static class CniPlugin
{
    private const string Command = "CNI_COMMAND";

    private static readonly string[] Versions = ["0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"];

    /// <summary>Runtimes pass no arguments.</summary>
    public static bool IsCalled(string[] arguments) =>
        arguments.Length == 0 && Environment.GetEnvironmentVariable(Command) is { Length: > 0 };

    /// <summary>Does one command, and writes its result or error as JSON.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(Func<string, string?> environment, Stream input, Stream output)
    {
        string command = environment(Command) ?? "";
        string version = Versions[^1];
        try
        {
            if (command == "VERSION")
            {
                var all = new JsonArray([.. Versions.Select(static version => (JsonNode)version)]);
                Write(output, new JsonObject { ["cniVersion"] = version, ["supportedVersions"] = all });
                return 0;
            }

            var call = new CniCall(environment, Read(input));
            if (Versions.Contains(call.Version))
            {
                version = call.Version;
            }

            CheckVersion(command, call.Version);
            bool isLoopback = $"{call.Configuration["type"]}" == LoopbackCommands.Type;
            Write(output, isLoopback ? LoopbackCommands.Run(command, call) : CniCommands.Run(command, call));
            return 0;
        }
        catch (Exception exception) when (exception is CniException or IOException or UnauthorizedAccessException)
        {
            var code = (int)((exception as CniException)?.Code ?? CniErrorCode.InputOutput);
            Write(output, new JsonObject { ["cniVersion"] = version, ["code"] = code, ["msg"] = exception.Message });
            return 1;
        }
    }

    private static JsonObject Read(Stream input)
    {
        try
        {
            var strict = new JsonDocumentOptions { AllowDuplicateProperties = false };
            return JsonNode.Parse(input, documentOptions: strict) as JsonObject
                ?? throw new JsonException("it is not an object");
        }
        catch (JsonException exception)
        {
            throw new CniException(
                CniErrorCode.Undecodable, $"expected a network configuration in JSON as input: {exception.Message}");
        }
    }

    private static void CheckVersion(string command, string version)
    {
        string first = command switch
        {
            "ADD" or "DEL" => Versions[0],
            "CHECK" => "0.4.0",
            "GC" or "STATUS" => "1.1.0",
            _ => throw new CniException(
                CniErrorCode.InvalidEnvironment,
                $"{Command}: expected ADD, DEL, CHECK, GC, STATUS or VERSION, found {command}"),
        };
        string[] fitting = Versions[Array.IndexOf(Versions, first)..];
        if (!fitting.Contains(version))
        {
            throw new CniException(
                CniErrorCode.IncompatibleVersion,
                $"cniVersion: for {command} expected {string.Join(", ", fitting)}, found \"{version}\"");
        }
    }

    private static void Write(Stream output, JsonObject? response)
    {
        using var writer = new Utf8JsonWriter(output);
        response?.WriteTo(writer);
    }
}
