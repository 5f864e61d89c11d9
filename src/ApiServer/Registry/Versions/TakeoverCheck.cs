using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Registry.Versions;

/// <summary>
/// Reads all objects before the first start on kube-apiserver's data, and refuses that start if fields would be lost.
/// Later, <see cref="ObjectWriter"/> could only refuse each write, and controllers would act on incomplete objects.
/// </summary>
/// <param name="mayDrop">Whether the owner has given those fields up.</param>
internal sealed class TakeoverCheck(ObjectStorage storage, ServedKinds builtIn, bool mayDrop, ILogger logger)
{
    private const int ObjectsShownMax = 10;

    /// <param name="version">The version that the cluster is about to serve.</param>
    /// <exception cref="IOException">Fields would be lost.</exception>
    public async Task RunAsync(KubernetesVersion version, CancellationToken stop)
    {
        var losing = new LosingObjects(version);
        // Every start writes the endpoints of the Service "kubernetes", so later starts end at the first kind.
        foreach (ServedKind kind in builtIn.All.Where(static kind => kind.ViewOf("") is null)
            .OrderByDescending(static kind => kind.Description.Plural == "endpoints"))
        {
            var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(kind.Description)) { Cancellation = stop };
            if (await pages.VisitAsync(stored => losing.Add(kind, stored)) is { } error)
            {
                logger.TakeoverNotChecked(kind.Description.Plural, error.Message);
            }

            if (losing.HasRunBefore)
            {
                return;
            }
        }

        if (losing.Count == 0)
        {
            return;
        }

        if (!mayDrop)
        {
            throw new IOException(
                $"expected objects that Kubernetes {version} holds with its default feature gates, found "
                + $"{losing.Count} that would lose fields: {losing}. {LostFields.Advise(losing.Needed)}");
        }

        logger.FieldsGivenUp(losing.Count, $"{losing}");
    }

    private sealed class LosingObjects(KubernetesVersion version)
    {
        private readonly List<string> _shown = [];

        public int Count { get; private set; }

        /// <summary>The oldest version that keeps everything; null if none does.</summary>
        public KubernetesVersion? Needed { get; private set; } = version;

        /// <summary>Whether Keelson has served this cluster. Such a cluster must go on starting.</summary>
        public bool HasRunBefore { get; private set; }

        public void Add(ServedKind kind, StoredValue stored)
        {
            // The statuses of these two groups are written while a server starts, also if it is then refused.
            HasRunBefore |= StorageCodec.IsKeelsons(stored.Value.Span)
                && kind.Description.Group is not ("apiextensions.k8s.io" or "apiregistration.k8s.io");
            KubernetesVersion since = kind.Description.Since;
            LostFields? lost = kind.Codec.FindLostFields(stored.Value.Span, since > version ? since : version);
            if (lost is null && since > version)
            {
                lost = new LostFields(["the whole object"], since);
            }

            if (lost is null)
            {
                return;
            }

            if (lost.Needed is null || lost.Needed > Needed)
            {
                Needed = lost.Needed;
            }

            // The objects that no version keeps are named first, because their owner has to decide about them.
            Count++;
            string key = Encoding.UTF8.GetString(stored.Key.Span);
            _shown.Insert(lost.Needed is null ? 0 : _shown.Count, $"{key} ({lost})");
            if (_shown.Count > ObjectsShownMax)
            {
                _shown.RemoveAt(ObjectsShownMax);
            }
        }

        public override string ToString() => string.Join("; ", _shown) + (Count > _shown.Count ? "; and more" : "");
    }
}
