using Keelson.Client.Machines;
using Keelson.Controllers.Plans;
using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.AutoscalingV1;

namespace Keelson.Controllers.Loop;

/// <summary>Runs the queries of plans against the API server, for what the caches do not have.</summary>
/// <param name="client">As the controller's own user.</param>
internal sealed class QueryRunner(ApiClient client)
{
    /// <returns>The first plan that has no query left.</returns>
    /// <exception cref="ApiException">The server refuses the query, and the plan does not provide for that.</exception>
    public async ValueTask<Plan> RunAsync(Plan plan, CancellationToken cancellation)
    {
        while (plan.Query is { } query)
        {
            try
            {
                plan = query switch
                {
                    ServerQuery.ScaleOf scale => scale.Then(await FindScaleAsync(scale, cancellation)),
                    ServerQuery.ObjectsOf objects => objects.Then(await ListAsync(objects, cancellation)),
                    ServerQuery.Current current => current.Then(await GetAsync(current, cancellation)),
                    ServerQuery.Access access => access.Then(await ReviewAsync(access.Review, cancellation)),
                    ServerQuery.Machines machines => machines.Then(await ListMachinesAsync(cancellation)),
                    ServerQuery.Features served => served.Then(await VersionDiscovery.ReadAsync(client, cancellation)),
                    _ => throw new NotSupportedException(query.GetType().Name),
                };
            }
            catch (ApiException refusal) when (plan.WhenRefused is { } responseTo)
            {
                plan = responseTo(refusal);
            }
        }

        return plan;
    }

    private async Task<KubernetesObject> GetAsync(ServerQuery.Current query, CancellationToken cancellation) =>
        (KubernetesObject)await client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Get, query.Kind) { Namespace = query.Key.Namespace, Name = query.Key.Name },
            cancellation);

    private async Task<Scale?> FindScaleAsync(ServerQuery.ScaleOf query, CancellationToken cancellation)
    {
        var request = new ApiRequest(ApiVerb.Get, query.Kind)
        {
            Namespace = query.Key.Namespace,
            Name = query.Key.Name,
            Subresource = "scale",
            Answer = Scale.Definition,
        };
        try
        {
            return (Scale)await client.Connection.SendAsync(request, cancellation);
        }
        catch (ApiException refusal) when (refusal.IsNotFound)
        {
            return null;
        }
    }

    private async Task<IReadOnlyList<KubernetesObject>> ListAsync(
        ServerQuery.ObjectsOf query, CancellationToken cancellation) => (await client.Connection.ListAsync(
        new ListRequest(query.Kind) { Namespace = query.Namespace }, cancellation)).Items;

    private async Task<KnownMachine[]> ListMachinesAsync(CancellationToken cancellation)
    {
        try
        {
            return await new MachineRegister(client).ListAsync(cancellation);
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            return [];
        }
    }

    private async Task<bool> ReviewAsync(SubjectAccessReviewSpec review, CancellationToken cancellation)
    {
        var request = new ApiRequest(ApiVerb.Create, SubjectAccessReview.Definition)
        {
            Body = new SubjectAccessReview { Spec = review },
        };
        return ((SubjectAccessReview)await client.Connection.SendAsync(request, cancellation)).Status.Allowed;
    }
}
