using System.Runtime.CompilerServices;

namespace Keelson.Testing;

public sealed partial class TestCluster
{
    /// <summary>Waits until an object exists and satisfies a condition, and returns it.</summary>
    /// <param name="space">Empty for cluster-scoped objects.</param>
    /// <param name="condition">Null to wait only for its existence. It is polled, so it may miss a brief state.</param>
    /// <param name="description">The condition in messages; by default its source text.</param>
    /// <exception cref="TimeoutException">
    /// <see cref="TestClusterOptions.WaitTimeout"/> has passed. The message has the last state, recent events,
    /// and the exceptions of reconcilers that use the <see cref="Clock"/>.
    /// </exception>
    public async Task<T> WaitForAsync<T>(
        string space,
        string name,
        Func<T, bool>? condition = null,
        CancellationToken cancellation = default,
        [CallerArgumentExpression(nameof(condition))] string? description = null)
        where T : KubernetesObject, IDescribedKind => (await IfRunning(_poller).WaitForObjectAsync<T>(
            KeyOf<T>(space, name),
            found => found is not null && condition?.Invoke(found) != false,
            condition is null ? "exist" : $"satisfy `{description}`",
            cancellation))!;

    /// <summary>Waits for an entry in <c>status.conditions</c>, as <c>kubectl wait --for=condition</c> does.</summary>
    /// <param name="type">"Ready" or "Available", for example.</param>
    /// <inheritdoc cref="WaitForAsync" path="/exception"/>
    public Task<T> WaitForConditionAsync<T>(
        string space, string name, string type, string status = "True", CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind =>
        IfRunning(_poller).WaitForConditionAsync<T>(KeyOf<T>(space, name), type, status, cancellation);

    /// <summary>Waits until there is no object of this name.</summary>
    /// <inheritdoc cref="WaitForAsync" path="/exception"/>
    public Task WaitForDeletionAsync<T>(string space, string name, CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind => IfRunning(_poller).WaitForObjectAsync<T>(
            KeyOf<T>(space, name), static found => found is null, "be deleted", cancellation);

    /// <summary>Waits for anything else, such as a list or an object of another client library.</summary>
    /// <param name="read">Called repeatedly, also after it has thrown.</param>
    /// <param name="description">The condition in messages; by default its source text.</param>
    /// <returns>The value that satisfied the condition.</returns>
    /// <inheritdoc cref="WaitForAsync" path="/exception"/>
    public Task<T> WaitUntilAsync<T>(
        Func<CancellationToken, Task<T>> read,
        Func<T, bool> condition,
        CancellationToken cancellation = default,
        [CallerArgumentExpression(nameof(condition))] string? description = null)
    {
        ArgumentNullException.ThrowIfNull(read);
        ArgumentNullException.ThrowIfNull(condition);
        return IfRunning(_poller).WaitAsync(read, condition, $"`{description}`", cancellation);
    }

    /// <summary>With the wrong scope no object is ever found, and a wait for a deletion would pass at once.</summary>
    private static ObjectKey KeyOf<T>(string space, string name)
        where T : IDescribedKind
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        bool fitsScope = T.Definition.IsNamespaced != string.IsNullOrEmpty(space);
        return fitsScope ? new(space, name) : throw new ArgumentException(
            $"{T.Definition.Name} {(T.Definition.IsNamespaced ? "needs a" : "has no")} namespace, found \"{space}\"",
            nameof(space));
    }
}
