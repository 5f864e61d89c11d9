using System.Text;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Support;

/// <summary>
/// A machine whose process has failed cannot be asked why. So the process leaves its error in the machine's Node, from
/// which the node removes it when it runs again.
/// </summary>
internal static class LastErrorNotice
{
    private const int LengthMax = 500;

    /// <summary>The service manager starts the machine again only after this.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Nothing happens if no master can be reached: the machine's own status still has the error.</summary>
    /// <param name="findDirectory">Throws a <see cref="FormatException"/> if the settings cannot be read.</param>
    public static Task TryPostAsync(Func<string> findDirectory, string error, TimeProvider time) =>
        TimedQuery.RunAsync(Timeout, time, async end => await PostAsync(findDirectory(), error, end));

    private static async Task<bool> PostAsync(string directory, string error, CancellationToken end)
    {
        // The Node of a copy is the original's.
        if (MachineFile.Find(directory) is not { IsArbiter: false } machine || HintFile.Copy.IsIn(directory))
        {
            return false;
        }

        string text = Redaction.HideForms(error);
        var annotations = new JsonObject { [WellKnown.LastErrorAnnotation] = text[..Math.Min(text.Length, LengthMax)] };
        byte[] patch = Encoding.UTF8.GetBytes(
            new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } }.ToJsonString());
        var node = new Node { Metadata = { Name = machine.Name } };
        using var http = new HttpMessageInvoker(MachineLinks.CreateHandler(directory, machine.Role));
        await Task.WhenAll(
            from server in ListServers(directory, machine).Distinct()
            select ServerSurvey.CreateClient(http, server).PatchAsync(node, patch, PatchType.Merge, end));
        return true;
    }

    private static IEnumerable<string> ListServers(string directory, MachineFile machine) => machine.IsMaster
        ? OwnFiles.ListPeerUrls(directory).Select(url => $"{new Uri(url).Host}:{machine.Cluster.ApiPort}")
        : [.. HintFile.Masters.Read(directory), .. HintFile.Detour.Read(directory), .. machine.Servers];
}
