using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.Tree;

/// <summary>
/// The pages of all trees of a store, with a table that says where each page is in memory and on disk. One owner thread
/// creates and changes pages. Any thread reads published pages while pinned by the <see cref="EpochGate"/>.
/// </summary>
/// <remarks>
/// Guarantees: the bytes of a page from an earlier batch never change. A page that no tree needs any more is reused
/// only when the root without it is published, every reader pinned before that has left, and no <see cref="PagePin"/>
/// covers it. The owner publishes the roots of a batch after its <see cref="Freeze"/> and before the next one.
/// </remarks>
internal sealed partial class PageStore : IDisposable
{
    private const byte Poison = 0xDB;

    private readonly Lock _lock = new();
    private readonly FrameTable _frames = new();
    private readonly PagePool _pool = new();
    private readonly PageStoreOptions _options;
    private readonly EpochGate _epochs;
    private readonly OpenFiles<int> _files;
    private long _residentBytes;
    private long _dirtyBytes;

    public PageStore(PageStoreOptions options, EpochGate epochs, IDisk disk)
    {
        options.Validate();
        _options = options;
        _epochs = epochs;
        _files = new OpenFiles<int>(
            options.OpenFilesMax,
            static segment => (ulong)segment,
            segment => disk.Open(PageAddress.FileName(segment), DiskOpenMode.Existing));
        AllowExcess();
        ChoosePatchShareLocked();
    }

    public PageStoreOptions Options => _options;

    /// <summary>The epochs that readers enter before they load a root.</summary>
    public EpochGate Epochs => _epochs;

    /// <summary>The number of the current batch.</summary>
    public long Batch { get; private set; } = 1;

    /// <summary>Which batches completed recent revisions.</summary>
    public BatchRevisions Revisions { get; } = new();

    /// <summary>Bytes of pages and patches in memory, including those that wait to be freed.</summary>
    public long ResidentBytes => Interlocked.Read(ref _residentBytes);

    /// <summary>Bytes of dirty pages, which is about what a checkpoint would write. Any thread.</summary>
    public long DirtyBytes => Interlocked.Read(ref _dirtyBytes);

    /// <summary>The total bytes of leaves that were changed for the first time after a checkpoint began.</summary>
    public long CopiedLeafBytes { get; private set; }

    /// <summary>The total bytes of pages that the owner has created or copied.</summary>
    public long CreatedBytes { get; private set; }

    /// <summary>Bytes of the page table.</summary>
    public long FrameTableBytes => _frames.Bytes;

    public int PageCount
    {
        get
        {
            lock (_lock)
            {
                return _frames.InUse;
            }
        }
    }

    /// <summary>
    /// The bytes of a page, which is loaded if it is not in memory. Valid while the caller is pinned.
    /// </summary>
    /// <exception cref="StoreDamageException">The bytes on disk are not the ones that were written.</exception>
    public ReadOnlySpan<byte> Page(int frame) => BytesAt(PageAt(frame));

    /// <summary>The address of a page, for readers that use it several times while pinned.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public nint PageAt(int frame)
    {
        ref Frame entry = ref _frames[frame];
        nint address = Volatile.Read(ref entry.Address);
        if (address == 0)
        {
            return Load(frame);
        }

        if (!entry.Referenced)
        {
            entry.Referenced = true;
        }

        return address;
    }

    /// <summary>The bytes of a page at an address from <see cref="PageAt"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ReadOnlySpan<byte> BytesAt(nint address) => Bytes(address);

    /// <summary>The address of a page on disk; none while it is dirty.</summary>
    public PageAddress AddressOf(int frame) => _frames[frame].Disk;

    public int LevelOf(int frame) => _frames[frame].Level;

    /// <summary>Whether the page was created in this batch, so that the owner may change it in place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsEditable(int frame) => _frames[frame].CreatedBatch == Batch;

    /// <summary>Whether the page, and all below it, were created in this batch or before.</summary>
    public bool IsOlder(int frame, long batch) => _frames[frame].CreatedBatch <= batch;

    public Span<byte> Editable(int frame)
    {
        ref Frame entry = ref _frames[frame];
        Invariant.Require(entry.CreatedBatch == Batch);
        return Bytes(entry.Address);
    }

    /// <summary>
    /// Allocates a page outside the table; <see cref="Create"/> or <see cref="Exchange"/> takes it over.
    /// </summary>
    public NativeBlock Allocate(int bytes)
    {
        Interlocked.Add(ref _residentBytes, bytes);
        return _pool.Rent(bytes);
    }

    /// <summary>Adds a new page of this batch to the table.</summary>
    public int Create(NativeBlock page)
    {
        lock (_lock)
        {
            return CreateLocked(page, PageLayout.Level(page.Span) == 1 ? new ParentOrigin() : null);
        }
    }

    /// <summary>
    /// Replaces a published page by a copy that this batch may change. The copy has a little free space.
    /// </summary>
    public int Copy(int frame)
    {
        ReadOnlySpan<byte> source = Page(frame);
        NativeBlock block = Allocate(WithSlack(source, PageLayout.UsedBytes(source)));
        PageLayout.CopyTo(source, block.Span);
        if (PageLayout.Level(source) == 0 && IsOlder(frame, _lastCheckpointBatch))
        {
            CopiedLeafBytes += block.Length;
        }

        lock (_lock)
        {
            int copy = CreateLocked(block, ShareOriginLocked(frame));
            Drop(frame);
            return copy;
        }
    }

    /// <summary>Makes sure that the gap of a page of this batch has at least <paramref name="bytes"/>.</summary>
    public Span<byte> EnsureGap(int frame, int bytes)
    {
        Span<byte> page = Editable(frame);
        if (PageLayout.GapBytes(page) >= bytes)
        {
            return page;
        }

        NativeBlock block = Allocate(WithSlack(page, PageLayout.UsedBytes(page) + bytes));
        PageLayout.CopyTo(page, block.Span);
        Exchange(frame, block);
        return block.Span;
    }

    /// <summary>Replaces the bytes of a page of this batch, which no reader has seen.</summary>
    public void Exchange(int frame, NativeBlock page)
    {
        ref Frame entry = ref _frames[frame];
        Invariant.Require(entry.CreatedBatch == Batch);
        nint old = entry.Address;
        Volatile.Write(ref entry.Address, page.Address);
        int growth = page.Length - Bytes(old).Length;
        Interlocked.Add(ref _dirtyBytes, growth);
        CreatedBytes += growth;
        Free(old);
    }

    /// <summary>Called when the owner's tree no longer refers to the page.</summary>
    public void Drop(int frame)
    {
        if (!IsEditable(frame))
        {
            _replacedNow.Add(frame);
            return;
        }

        lock (_lock)
        {
            FreeFrameLocked(frame);
        }
    }

    /// <summary>Frees all pages; no reader may be left.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            while (_retiredPages.TryDequeue(out RetiredPage waiting))
            {
                Free(waiting.Address);
            }

            for (int frame = 1; frame < _frames.End; frame++)
            {
                Free(_frames[frame].Address);
                FreePatch(_frames[frame].Patch);
                (_frames[frame].Address, _frames[frame].Patch) = (0, default);
            }
        }

        _files.Dispose();
        _pool.Dispose();
    }

    // Leaves a sixteenth free: enough for what a batch usually adds to a page, and little waste once the page is
    // frozen.
    private int WithSlack(ReadOnlySpan<byte> page, int used)
    {
        const int slackShift = 4;
        const int slackBytesMin = 32;
        int slack = (used >> slackShift) + slackBytesMin;
        int full = _options.SplitBytesOf(PageLayout.Level(page)) + PageLayout.PrefixLength(page);
        return Math.Max(used, Math.Min(used + slack, full));
    }

    private int CreateLocked(NativeBlock page, PageOrigin? origin)
    {
        int frame = _frames.TakeLocked();
        ref Frame entry = ref _frames[frame];
        entry.CreatedBatch = Batch;
        entry.Level = (byte)PageLayout.Level(page.Span);
        entry.Referenced = true;
        entry.Origin = origin;
        Volatile.Write(ref entry.Address, page.Address);
        Interlocked.Add(ref _dirtyBytes, page.Length);
        CreatedBytes += page.Length;
        return frame;
    }

    private void FreeFrameLocked(int frame)
    {
        if (_frames[frame].DiskSegment == 0)
        {
            Interlocked.Add(ref _dirtyBytes, -Bytes(_frames[frame].Address).Length);
        }

        Free(_frames[frame].Address);
        FreePatch(_frames[frame].Patch);
        _frames.ReturnLocked(frame);
    }

    private void Free(nint address)
    {
        if (address == 0)
        {
            return;
        }

        Span<byte> page = Bytes(address);
        int length = page.Length;
        if (_options.PoisonFreed)
        {
            page.Fill(Poison);
        }

        _pool.Return(NativeBlock.FromAddress(address, length));
        Interlocked.Add(ref _residentBytes, -length);
    }

    // The length is stored in the page, so that one load of the address gives both, even while the page is evicted and
    // loaded again with another length.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Span<byte> Bytes(nint address)
    {
        Span<byte> header = NativeBlock.FromAddress(address, PageLayout.HeaderBytes).Span;
        return NativeBlock.FromAddress(address, BinaryPrimitives.ReadInt32LittleEndian(header)).Span;
    }
}
