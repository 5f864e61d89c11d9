using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Hosting.Text;
using Keelson.Machines.Status;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Support;

/// <summary>
/// Collects what somebody needs to help with a cluster into one archive. It copies no file and no object, and hides
/// the values of the cluster's Secrets wherever a program has printed one.
/// </summary>
internal sealed class SupportBundle(StatusPage status, Action<string> print, TimeProvider time)
{
    private const int NodesMax = 50;
    private const int LogLines = 5000;
    private const string Folder = "keelson-support";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly TimeSpan SecretsTimeout = TimeSpan.FromMinutes(1);

    private MachineFacts Facts => status.Facts;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public async Task WriteAsync(string path)
    {
        ClusterMachine[] chosen = Choose(Facts.Machines, status.Findings);
        print($"reading the logs of {Finding.Count(chosen.Length, "machine")}");
        using var requests = new SupportRequests(Facts, time);
        MachineTexts[] machines = await ManyMachines.AskAsync(chosen, machine => ReadAsync(requests, machine.Name));
        (List<Secret>? secrets, QueryFailure? unread) = await ReadSecretsAsync();
        string[] gaps =
        [
            .. from each in machines where each.Error is not null select $"{each.Name} is incomplete: {each.Error}",
            .. chosen.Length < Facts.Machines.Count
                ? [$"{Finding.Count(Facts.Machines.Count - chosen.Length, "node")} have only their status in it"]
                : (string[])[],
            .. unread is null
                ? []
                : (string[])[$"the Secrets could not be read, so only text that looks like a key is hidden: {unread}"],
        ];
        Array.ForEach(gaps, gap => print(Finding.Printable(gap)));
        Func<string, string> hide = Redaction.ForValues(secrets?.SelectMany(ValuesOf) ?? []);
        var shown = new StatusPage(Facts, [.. status.Findings.Select(Redaction.HideManifestError)]);
        IEnumerable<(string Name, string Text)> files =
        [
            ("about.txt", $"Written by keelson {ProgramVersion.Text} at {Facts.Now:u}.\n{HintFile.TextOf(gaps)}"),
            ("status.txt", $"{shown.ToText()}\n"),
            ("status.json", $"{shown.ToJson()}\n"),
            .. machines.SelectMany(static machine => machine.Files),
        ];
        byte[] archive = Pack(files.Select(file => (file.Name, Redaction.HideForms(hide(file.Text)))));
        DurableFiles.Replace(path, archive, Private);
    }

    /// <summary>All masters and arbiters, and as many nodes as fit, first those that have a problem.</summary>
    internal static ClusterMachine[] Choose(IReadOnlyList<ClusterMachine> machines, IReadOnlyList<Finding> findings)
    {
        HashSet<string> ill =
            [.. findings.Where(static each => each.IsProblem).SelectMany(static each => each.Machines)];
        ILookup<bool, ClusterMachine> isNode = machines.ToLookup(static each => each.Role == MachineRole.Node);
        return [.. isNode[false], .. isNode[true].OrderBy(each => !ill.Contains(each.Name)).Take(NodesMax)];
    }

    /// <summary>A join token's other fields are words that the status needs, such as its groups.</summary>
    private static IEnumerable<byte[]> ValuesOf(Secret secret) =>
        from field in secret.Data ?? []
        where secret.Type != "bootstrap.kubernetes.io/token" || field.Key == "token-secret"
        select field.Value;

    private static async Task<MachineTexts> ReadAsync(SupportRequests requests, string name)
    {
        string folder = $"machines/{Uri.EscapeDataString(name)}";
        (string? about, QueryFailure? error) = await requests.ReadAsync(name, SupportPages.AboutPath);
        if (about is null)
        {
            return new MachineTexts(name, [], error);
        }

        (string? log, error) = await requests.ReadAsync(name, SupportPages.LogPath(LogLines, default, isWhole: false));
        log = Redaction.HideManifestErrors(log ?? "");
        return new MachineTexts(name, [($"{folder}/settings.txt", about), ($"{folder}/log.txt", log)], error);
    }

    private byte[] Pack(IEnumerable<(string Name, string Text)> files)
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(bytes, CompressionLevel.Optimal, leaveOpen: true)))
        {
            foreach ((string name, string text) in files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{Folder}/{name}")
                {
                    DataStream = content,
                    Mode = Private,
                    ModificationTime = Facts.Now,
                });
            }
        }

        return bytes.ToArray();
    }

    private async Task<(List<Secret>? Secrets, QueryFailure? Error)> ReadSecretsAsync() =>
        Facts.Servers.FirstOrDefault(static each => each.IsReady) is { } server
            ? await new ServerSurvey(Facts.Directory, SecretsTimeout, time).ReadAsync(
                server.Address,
                MachineRole.Master,
                static (client, end) => MachineSurvey.ListAsync(client, "", static (Secret each) => each, end))
            : (null, new("no API server is ready"));

    private sealed record MachineTexts(string Name, (string Name, string Text)[] Files, QueryFailure? Error);
}
