using Keelson.Base.Codec;

namespace Keelson.Store.Tests.Host.Backups;

/// <summary>A target that says how much room it lacks.</summary>
internal sealed class FullTarget(IBackupTarget inner, Func<long> findLacking) : IBackupTarget
{
    public string Place => inner.Place;

    public long LackingBytes => findLacking();

    public int Losses => inner.Losses;

    public bool ListsNothing { get; init; }

    public int Listings { get; private set; }

    public IReadOnlyList<string> ListFolders() => inner.ListFolders();

    public IReadOnlyList<(string Name, long Bytes)> List(string folder)
    {
        IReadOnlyList<(string, long)> files = inner.List(folder);
        Listings++;
        return ListsNothing ? [] : files;
    }

    public bool TryRead(string folder, string name, PooledBuffer content) => inner.TryRead(folder, name, content);

    public void Write(string folder, string name, ReadOnlyMemory<byte> content) => inner.Write(folder, name, content);

    public void Delete(string folder, string name) => inner.Delete(folder, name);
}
