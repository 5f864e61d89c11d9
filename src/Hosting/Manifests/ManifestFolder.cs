using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Applies the manifests in a folder at the start and when they change, and repeats what fails. It never deletes an
/// object, so that a file that is missing or broken does no harm.
/// </summary>
/// <param name="directory">The data directory, which gets the results.</param>
internal sealed class ManifestFolder(string? folder, string directory, ApiClient client, HostContext context)
{
    public const string User = "system:keelson-manifests";

    public const string FieldManager = "keelson-manifests";

    /// <summary>The pause after a failure doubles, up to 32 periods.</summary>
    private const int DoublingsMax = 5;

    /// <summary>How much of an unchanged file is read for each check, on average.</summary>
    private const int BytesPerCheck = 2 << 20;

    /// <summary>A changed file must stay the same for this long, or it may be half written.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<string, KnownFile> _files = new(StringComparer.Ordinal);
    private ManifestResult[] _recorded = ManifestResult.ReadAll(directory);
    private long _check;

    /// <summary>Manifests outside the folder. They are applied once they are known.</summary>
    public Task<string[]> OtherFiles { get; init; } = Task.FromResult<string[]>([]);

    /// <summary>Whether a missing folder is an error, as it is for one that somebody has named.</summary>
    public bool MustExist { get; init; }

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        // They are usually known at once. After a timeout, a later check takes them up, or their failure.
        await OtherFiles.WaitAsync(CheckPeriod, stop).IgnoreFailure();
        for (; ; _check++)
        {
            FindChanges(OtherFiles.IsCompleted ? await OtherFiles : []);
            await ApplyAsync([.. _files.Values.Where(file => file.DueAt <= _check)], stop);
            Record();
            await Task.Delay(CheckPeriod, context.Time, stop);
        }
    }

    private void FindChanges(string[] others)
    {
        Dictionary<string, string> found = folder is null ? [] : ManifestFiles.Find(folder);
        if (MustExist && folder is not null && !Directory.Exists(folder))
        {
            found[folder] = $"the directory {folder} does not exist";
        }

        foreach (string path in others)
        {
            found[path] = "";
        }

        Array.ForEach([.. _files.Keys.Except(found.Keys)], path => _files.Remove(path));
        foreach ((string path, string refusal) in found)
        {
            KnownFile? known = _files.GetValueOrDefault(path);
            (long Length, DateTime) stamp = ManifestFiles.StampOf(path);
            // Package stores give all files one time, so only the content tells. Large files are read less often.
            bool isReadNow = known?.Version.Stamp != stamp || _check % (1 + (stamp.Length / BytesPerCheck)) == 0;
            string digest = isReadNow ? ManifestFiles.DigestOf(path) : known!.Version.Digest;
            var version = new FileVersion(stamp, digest, refusal);
            if (known?.Version != version)
            {
                _files[path] = new KnownFile(path, version) { DueAt = _check == 0 ? 0 : _check + 1 };
            }
        }
    }

    /// <summary>Each file is read once for each round, so that only one is in memory.</summary>
    private async Task ApplyAsync(KnownFile[] files, CancellationToken stop)
    {
        var errors = files.ToDictionary(static file => file.Path, static file => file.Version.Refusal);
        var server = new ManifestClient(client, FieldManager);
        foreach (bool goesFirst in (bool[])[true, false])
        {
            foreach (KnownFile file in files.Where(static file => file.Version.Refusal.Length == 0))
            {
                string error = await ApplyAsync(server, file.Path, goesFirst, stop);
                if (errors[file.Path].Length == 0)
                {
                    errors[file.Path] = error;
                }
            }
        }

        Array.ForEach(files, file => Finish(file, errors[file.Path]));
    }

    /// <returns>The first error; empty for none.</returns>
    private static async Task<string> ApplyAsync(
        ManifestClient server, string path, bool goesFirst, CancellationToken stop)
    {
        List<ManifestObject> manifests;
        try
        {
            manifests = ManifestFiles.Read(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            return exception.Message;
        }
        catch (InvalidOperationException exception)
        {
            // JSON can escape half of a surrogate pair, which no string of a name can hold.
            return $"{path}: {exception.Message}";
        }
        catch (OutOfMemoryException)
        {
            return $"{path} is too large for this master's memory: split it";
        }

        (string first, int failures) = ("", 0);
        foreach (ManifestObject manifest in manifests.Where(each => each.GoesFirst == goesFirst))
        {
            try
            {
                await server.ApplyAsync(manifest, stop);
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception)
                || exception is FormatException or InvalidOperationException or ArgumentException)
            {
                if (failures++ == 0)
                {
                    first = exception is ApiException ? exception.Message : $"{manifest.Source}: {exception.Message}";
                }
            }
        }

        return failures > 1 ? $"{first} (and {failures - 1} more objects of this file)" : first;
    }

    private void Finish(KnownFile file, string error)
    {
        // The first failure is often only an object that comes before its definition is served.
        if (error.Length > 0 && file.Failures > 0 && error != file.Logged)
        {
            file.Logged = error;
            context.LoggerOf("Manifests").ManifestNotApplied(file.Path, error);
        }

        file.Result = new ManifestResult(file.Path, error);
        file.DueAt = error.Length == 0 ? long.MaxValue : _check + (1L << Math.Min(file.Failures++, DoublingsMax));
    }

    private void Record()
    {
        ManifestResult[] results = [.. _files.Values.Select(static file => file.Result).OfType<ManifestResult>()];
        if (!results.SequenceEqual(_recorded))
        {
            _recorded = results;
            ManifestResult.WriteAll(directory, results, context.Warnings.WriteLine);
        }
    }

    /// <param name="Refusal">Why the entry is not read at all; empty if it is.</param>
    private sealed record FileVersion((long Length, DateTime Written) Stamp, string Digest, string Refusal);

    private sealed record KnownFile(string Path, FileVersion Version)
    {
        /// <summary>The number of the check at which it is applied next.</summary>
        public long DueAt { get; set; }

        public int Failures { get; set; }

        /// <summary>Null before the first attempt.</summary>
        public ManifestResult? Result { get; set; }

        public string? Logged { get; set; }
    }
}
