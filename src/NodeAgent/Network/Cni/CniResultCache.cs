using System.Text.Json;
using Keelson.NodeAgent.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>
/// The runtime's library for CNI keeps each plugin's result in a file, which it does not flush. If a power cut has left
/// that file empty, the runtime refuses for ever to stop the sandbox (containernetworking/cni, issue 1055).
/// </summary>
internal static class CniResultCache
{
    /// <summary>Its files are named NETWORK-SANDBOX-INTERFACE (libcni/api.go: getCacheFilePath).</summary>
    public const string Folder = "/var/lib/cni/results";

    /// <summary>Deletes those files of a sandbox that nobody can read. Returns whether there were any.</summary>
    public static bool DeleteDamaged(string folder, string sandboxId, ILogger logger)
    {
        try
        {
            string[] damaged = [.. Directory.GetFiles(folder, $"*-{sandboxId}-*").Where(IsDamaged)];
            foreach (string path in damaged)
            {
                File.Delete(path);
                logger.NetworkRecordDeleted(path);
            }

            return damaged.Length > 0;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The runtime may have no such folder here. The caller reports the runtime's own error.
            return false;
        }
    }

    private static bool IsDamaged(string path)
    {
        try
        {
            JsonDocument.Parse(File.ReadAllBytes(path)).Dispose();
            return false;
        }
        catch (JsonException)
        {
            return true;
        }
    }
}
