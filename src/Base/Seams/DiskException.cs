namespace Keelson.Base.Seams;

/// <summary>
/// A disk call failed. A failed write or sync stops the node; a failed read fails only the operation that read.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class DiskException(DiskError error, string message, Exception? inner = null) : Exception(message, inner)
{
    public DiskError Error { get; } = error;
}
