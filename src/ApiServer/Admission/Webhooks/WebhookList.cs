using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>The webhooks of one kind of configuration, in the order of the configurations' names.</summary>
internal sealed class WebhookList<T>
    where T : KubernetesObject, IDescribedKind
{
    private volatile Webhook[] _all = [];

    public WebhookList(MatchServices services)
    {
        Cache = new(services.Storage, services.Time, services.Logger.ObjectUnreadable);
        Cache.Changed += Follow;
    }

    public ObjectCache<T> Cache { get; }

    public Webhook[] All => _all;

    private void Follow()
    {
        ILookup<KubernetesObject, Webhook> known = _all.ToLookup(static hook => hook.Configuration);
        _all = [.. Cache.In("").SelectMany(
            configuration => known.Contains(configuration) ? known[configuration] : Webhook.In(configuration))];
    }
}
