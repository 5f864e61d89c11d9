using System.Runtime.CompilerServices;
using Keelson.Base.Identity;

namespace Keelson.Store.Tree;

/// <summary>
/// Maps some recent revisions to the batches that completed them, so that a reader can tell which pages have changed
/// since a revision. Any thread.
/// </summary>
internal sealed class BatchRevisions
{
    /// <summary>The result for a revision older than all remembered ones. It comes before every batch.</summary>
    public const long Unknown = -1;

    private const int KeptMax = 1024;

    /// <summary>
    /// The distance between remembered revisions, except for the newest one. Examining the pages of a few extra changes
    /// costs little.
    /// </summary>
    private const int RevisionsBetween = 64;

    private readonly Lock _lock = new();
    private readonly (Revision Revision, long Batch)[] _kept = new (Revision, long)[KeptMax];
    private int _count;

    /// <summary>A batch ended with this revision.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(Revision revision, long batch)
    {
        lock (_lock)
        {
            bool replaces = _count > 1 && Last(1).Revision.Value < Last(2).Revision.Value + RevisionsBetween;
            _count += replaces ? 0 : 1;
            Last(1) = (revision, batch);
        }
    }

    /// <summary>
    /// A batch such that it and all older ones have no changes after this revision; <see cref="Unknown"/> if the
    /// revision is too old.
    /// </summary>
    public long At(Revision revision)
    {
        lock (_lock)
        {
            for (int back = 1; back <= Math.Min(_count, KeptMax); back++)
            {
                if (Last(back).Revision <= revision)
                {
                    return Last(back).Batch;
                }
            }
        }

        return Unknown;
    }

    private ref (Revision Revision, long Batch) Last(int back) => ref _kept[(_count - back) % KeptMax];
}
