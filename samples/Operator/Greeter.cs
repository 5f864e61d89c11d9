// The controller, for the program and for its tests.
using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Operators;

namespace Keelson.Samples.Operator;

internal sealed class Greeter(ApiClient client) : IReconciler<Greeting>
{
    public static void AddTo(OperatorBuilder builder) =>
        builder.Install(Greeting.Describe()).For<Greeting>().Owns<ConfigMap>().ReconcileWith<Greeter>();

    public async Task<ReconcileResult> ReconcileAsync(Greeting greeting, CancellationToken cancellation)
    {
        var text = $"{greeting.Spec.Word}, {greeting.Spec.Whom}";
        var map = new ConfigMap { Metadata = greeting.MetadataOfDependent(), Data = new() { ["text"] = text } };
        await client.ApplyAsync(map, "greeter", force: true, cancellation);
        greeting.Status = new(Said: text);
        await client.UpdateStatusAsync(greeting, cancellation);
        return ReconcileResult.Done;
    }
}
