using Keelson.Base.Tasks;

namespace Keelson.Tools.Processes;

/// <summary>A <see cref="TemporaryFolder"/> that is deleted with all its contents when it is disposed of.</summary>
internal sealed class ScratchFolder(string prefix) : IDisposable
{
    public string Path { get; } = TemporaryFolder.Create(prefix).FullName;

    public void Dispose() => BusyFiles.Retry(() => Directory.Delete(Path, recursive: true));
}
