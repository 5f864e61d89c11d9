using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Pipeline.Metrics;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Versions;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Storage.Encryption;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>The first stage: the kinds, their stored objects, and the watch cache over them.</summary>
internal sealed class StorageStage
{
    public StorageStage(ServerContext context, IKeyValueStore store)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        Store = store;
        BuiltIn = KindTable.Create(time, options.EventLife, options.ServesBetaDevices);
        Kinds = new KindCatalog(new ServedKinds(BuiltIn.Of(context.Features.Current.Version)));
        Encryption = new ResourceEncryption(options.Encryption, BuiltIn, context.Meter, time, logger);
        Objects = new ObjectStorage(store, time) { Transformer = Encryption, Space = options.StoreSpace };
        Version = new ClusterVersion(new VersionStore(store), options, logger)
        {
            Served = context.Features,
            Kinds = Kinds,
            BuiltIn = BuiltIn,
            Takeover = new TakeoverCheck(Objects, BuiltIn, options.DropsUnsupportedFields, logger),
        };
        ChangeLog = options.History is not { Retention.Ticks: > 0 } changeLog
            ? null
            : new ChangeLogTrimmer(store, Objects, new ChangeLogBudget(changeLog, options.StoreSpace), logger)
            {
                DescribeStore = options.StoreSpace is null ? options.DescribeStore : null,
            };
        Cacher =
            new Cacher(Objects, BuiltIn.All, options.EventWindowBytes, time, logger) { Ledger = ChangeLog?.Ledger };
        Kinds.Withdrawn += kinds => Cacher.Keep(new ServedKinds(kinds.All.Union(BuiltIn.All)));
        Counts = new ObjectCounts(context.Meter, Objects, Kinds);
        Compactor = new RevisionCompactor(store, time, logger)
        {
            Interval = options.CompactionInterval,
            BytesMax = options.HistoryBytesMax,
            Written = () => Cacher.WrittenBytes,
        };
    }

    public IKeyValueStore Store { get; }

    public ClusterVersion Version { get; }

    /// <summary>The built-in kinds of all versions.</summary>
    public ServedKinds BuiltIn { get; }

    /// <summary>The built-in kinds and the custom ones, which change while the server runs.</summary>
    public KindCatalog Kinds { get; }

    public ResourceEncryption Encryption { get; }

    public ObjectStorage Objects { get; }

    /// <summary>Null if no change log is kept.</summary>
    public ChangeLogTrimmer? ChangeLog { get; }

    public Cacher Cacher { get; }

    public ObjectCounts Counts { get; }

    public RevisionCompactor Compactor { get; }
}
