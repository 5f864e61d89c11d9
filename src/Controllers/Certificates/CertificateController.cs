using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CertificatesV1;

namespace Keelson.Controllers.Certificates;

/// <summary>Reconciles certificate signing requests with one of three plans: approve, sign or delete.</summary>
internal sealed class CertificateController(Watches watches, Func<CertificateSigningRequest, Moment, Plan> planOf)
    : IController
{
    private readonly ILister<CertificateSigningRequest> _requests = watches.Follow<CertificateSigningRequest>();

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _requests.Find("", key.Name) is { } request ? planOf(request, now) : Plan.Nothing;
}
