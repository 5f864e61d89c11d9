using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>
/// What an API server does with the writes of plans, without the server: names, uids and versions. Everything happens
/// at once.
/// </summary>
internal sealed class ClusterModel
{
    private readonly SortedDictionary<(string Kind, string Name), KubernetesObject> _objects = [];
    private int _version;

    public DateTimeOffset Now { get; set; } = Samples.Now;

    public IEnumerable<T> All<T>()
        where T : KubernetesObject, IDescribedKind => [.. _objects.Values.OfType<T>()];

    public IEnumerable<T> OwnedBy<T>(KubernetesObject owner)
        where T : KubernetesObject, IDescribedKind =>
            All<T>().Where(value => OwnerReferences.IsControlledBy(value, owner));

    public T Find<T>(string name)
        where T : KubernetesObject, IDescribedKind => (T)_objects[(T.Definition.Name, name)];

    /// <summary>A user's change, or a node's.</summary>
    public void Change<T>(T value, Action<T> change)
        where T : KubernetesObject, IDescribedKind
    {
        var copy = (T)value.Clone();
        change(copy);
        Store(copy);
    }

    public void Create(KubernetesObject value)
    {
        KubernetesObject copy = value.Clone();
        if (copy.Metadata.Name.Length == 0)
        {
            copy.Metadata.Name = $"{copy.Metadata.GenerateName}{_version}";
        }

        copy.Metadata.Uid = $"uid-{_version}";
        copy.Metadata.CreationTimestamp = Now;
        Assert.That(_objects, Does.Not.ContainKey((copy.Kind.Name, copy.Metadata.Name)));
        Store(copy);
    }

    /// <summary>An object with finalizers stays until they are removed.</summary>
    public void Delete(KubernetesObject value)
    {
        if (_objects[(value.Kind.Name, value.Metadata.Name)] is { Metadata.Finalizers.Count: > 0 } held)
        {
            KubernetesObject copy = held.Clone();
            copy.Metadata.DeletionTimestamp ??= Now;
            Store(copy);
        }
        else
        {
            _objects.Remove((value.Kind.Name, value.Metadata.Name));
        }
    }

    /// <returns>Whether there was anything to do.</returns>
    public bool Apply(Plan plan)
    {
        foreach (Write write in plan.Writes)
        {
            switch (write)
            {
                case Write.Create:
                    Create(write.Target);
                    break;
                case Write.Update or Write.UpdateStatus:
                    Store(write.Target);
                    break;
                case Write.Delete:
                    Delete(write.Target);
                    break;
                case Write.Patch { Json: var json } when json.Contains("$deleteFromPrimitiveList/finalizers"):
                    Release(write.Target);
                    break;
                default:
                    throw new NotSupportedException(write.ToString());
            }
        }

        return plan.Writes.Count > 0;
    }

    private void Release(KubernetesObject value)
    {
        KubernetesObject copy = _objects[(value.Kind.Name, value.Metadata.Name)].Clone();
        copy.Metadata.Finalizers = null;
        Store(copy);
        if (copy.Metadata.DeletionTimestamp is not null)
        {
            Delete(copy);
        }
    }

    private void Store(KubernetesObject value)
    {
        KubernetesObject copy = value.Clone();
        copy.Metadata.ResourceVersion = $"{++_version}";
        (string, string) key = (copy.Kind.Name, copy.Metadata.Name);
        if (copy is ReplicaSet set && _objects.GetValueOrDefault(key) is ReplicaSet before
            && !set.Spec.DeepEquals(before.Spec))
        {
            copy.Metadata.Generation++;
        }

        _objects[key] = copy;
    }
}
