using Keelson.Client;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Text;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Applies the manifests in a folder at the start and when they change, and repeats what fails. It never deletes an
/// object, so that a file that is missing or broken does no harm.
/// </summary>
/// <param name="directory">The data directory, which gets the results.</param>
internal sealed class ManifestFolder(string? folder, string directory, ApiClient client, HostContext context)
{
    public const string User = "system:keelson-manifests";

    private const string FieldManager = "keelson-manifests";

    /// <summary>The pause after a failure doubles, up to 32 periods.</summary>
    private const int DoublingsMax = 5;

    /// <summary>A changed file must stay the same for this long, or it may be half written.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(2);

    /// <summary>The defaults skip names that begin with a dot, such as .git and the lock files of editors.</summary>
    private static readonly EnumerationOptions Search = new() { RecurseSubdirectories = true, MaxRecursionDepth = 8 };

    private readonly SortedDictionary<string, KnownFile> _files = new(StringComparer.Ordinal);
    private ManifestResult[] _recorded = ManifestResult.ReadAll(directory);
    private long _check;

    /// <summary>Manifests outside the folder.</summary>
    public IReadOnlyList<string> OtherFiles { get; init; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        for (; ; _check++)
        {
            FindChanges();
            await ApplyAsync([.. _files.Values.Where(file => file.DueAt <= _check)], stop);
            Record();
            await Task.Delay(CheckPeriod, context.Time, stop);
        }
    }

    /// <summary>Of the file that a link leads to. The default if it cannot be opened: reading says why.</summary>
    private static (long Length, DateTime Written) VersionOf(string path)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path);
            return (RandomAccess.GetLength(file), File.GetLastWriteTimeUtc(file));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private static List<ManifestObject> Read(string path, Dictionary<string, string> errors)
    {
        try
        {
            return ManifestObject.Parse(File.ReadAllText(path), path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            errors[path] = exception.Message;
            return [];
        }
    }

    private void FindChanges()
    {
        string[] paths = Directory.Exists(folder)
            ? [.. OtherFiles, .. Directory.EnumerateFiles(folder, "*", Search).Where(YamlDocument.HasExtension)]
            : [.. OtherFiles];
        Array.ForEach([.. _files.Keys.Except(paths)], path => _files.Remove(path));
        foreach (string path in paths)
        {
            (long, DateTime) version = VersionOf(path);
            if (_files.GetValueOrDefault(path)?.Version != version)
            {
                _files[path] = new KnownFile(path, version) { DueAt = _check == 0 ? 0 : _check + 1 };
            }
        }
    }

    private async Task ApplyAsync(KnownFile[] files, CancellationToken stop)
    {
        Dictionary<string, string> errors = [];
        var server = new ManifestClient(client, FieldManager);
        foreach ((string path, ManifestObject manifest) in
            from file in files
            from manifest in Read(file.Path, errors)
            orderby !manifest.GoesFirst
            select (file.Path, manifest))
        {
            try
            {
                await server.ApplyAsync(manifest, stop);
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception))
            {
                errors.TryAdd(path, exception is ApiException ? exception.Message : $"{manifest}: {exception.Message}");
            }
        }

        Array.ForEach(files, file => Finish(file, errors.GetValueOrDefault(file.Path, "")));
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

    private sealed record KnownFile(string Path, (long, DateTime) Version)
    {
        /// <summary>The number of the check at which it is applied next.</summary>
        public long DueAt { get; set; }

        public int Failures { get; set; }

        /// <summary>Null before the first attempt.</summary>
        public ManifestResult? Result { get; set; }

        public string? Logged { get; set; }
    }
}
