using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.ServiceAccounts;

/// <summary>
/// Gives every namespace the service account "default", for pods that name no other (kubernetes,
/// pkg/controller/serviceaccount/serviceaccounts_controller.go).
/// </summary>
internal sealed class ServiceAccountController : IController
{
    private const string Default = "default";

    private readonly ILister<Namespace> _namespaces;
    private readonly ILister<ServiceAccount> _accounts;

    public ServiceAccountController(Watches watches)
    {
        _namespaces = watches.Follow<Namespace>();
        _accounts = watches.FollowNamed<ServiceAccount>(
            Default, static account => [new ObjectKey("", account.Metadata.Namespace)]);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _namespaces.Find("", key.Name) is { } ns ? Of(ns, _accounts.Find(key.Name, Default)) : Plan.Nothing;

    public static Plan Of(Namespace ns, ServiceAccount? account) =>
        account is not null || ns.Status.Phase != "Active" ? Plan.Nothing : new Plan
        {
            Writes =
            [
                new Write.Create(new ServiceAccount
                {
                    Metadata = new ObjectMeta { Name = Default, Namespace = ns.Metadata.Name },
                }),
            ],
        };
}
