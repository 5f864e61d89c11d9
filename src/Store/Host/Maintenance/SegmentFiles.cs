using Keelson.Base.Seams;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// The files that one step of a checkpoint writes. They are opened at the first write; <see cref="Sync"/> makes
/// contents and names durable and closes them.
/// </summary>
internal sealed class SegmentFiles(IDisk disk)
{
    private readonly Dictionary<string, IDiskFile> _open = new(StringComparer.Ordinal);
    private readonly List<string> _new = [];
    private HashSet<string>? _names;
    private bool _created;

    /// <summary>Bytes written so far.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>
    /// Whether a write failed on a full disk, which other programs can cause at any time. Call <see cref="Abandon"/>
    /// then. A sync that hits a full disk is a failure and is not retried.
    /// </summary>
    public bool IsFull { get; private set; }

    public void Write(string name, long offset, ReadOnlySpan<byte> bytes)
    {
        try
        {
            Open(name).Write(offset, bytes);
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            IsFull = true;
            throw;
        }

        WrittenBytes += bytes.Length;
    }

    /// <summary>Returns when everything written since the last call is durable.</summary>
    public void Sync()
    {
        foreach (IDiskFile file in _open.Values)
        {
            file.Sync();
            file.Dispose();
        }

        Forget();
        if (_created)
        {
            disk.Sync();
            _created = false;
        }
    }

    /// <summary>Gives up what was written since the last <see cref="Sync"/>, and removes files made for it.</summary>
    public void Abandon()
    {
        foreach (IDiskFile file in _open.Values)
        {
            file.Dispose();
        }

        _new.ForEach(disk.Delete);
        Forget();
        IsFull = false;
    }

    private void Forget()
    {
        _open.Clear();
        _new.Clear();
        _names = null;
    }

    private IDiskFile Open(string name)
    {
        if (!_open.TryGetValue(name, out IDiskFile? file))
        {
            // One directory listing per step is enough: only this class creates or removes these files.
            _names ??= [.. disk.List()];
            bool exists = !_names.Add(name);
            file = disk.Open(name, exists ? DiskOpenMode.Existing : DiskOpenMode.New);
            _open.Add(name, file);
            if (!exists)
            {
                _new.Add(name);
                _created = true;
            }
        }

        return file;
    }
}
