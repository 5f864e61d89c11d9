using Keelson.Base.Codec;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Deployments;

/// <summary>Compares pod templates, and names their ReplicaSets.</summary>
internal static class Templates
{
    public const string HashLabel = "pod-template-hash";

    private const int NameLengthMax = 253;

    /// <summary>Equal apart from the hash, which only the ReplicaSet's has.</summary>
    public static bool AreEqual(PodTemplateSpec one, PodTemplateSpec other) =>
        one.Spec.DeepEquals(other.Spec) && WithoutHash(one).DeepEquals(WithoutHash(other));

    /// <summary>
    /// Has the form of upstream's hashes, but other values: those depend on how Go prints its structures. A ReplicaSet
    /// is recognised by its template, so that a cluster can switch between the two implementations.
    /// </summary>
    /// <param name="collisions">How many hashes of the Deployment's templates were taken.</param>
    public static string Hash(PodTemplateSpec template, int? collisions)
    {
        var buffer = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(buffer), new PodTemplate { Template = template });
        uint hash = 2166136261;
        foreach (byte next in buffer.Written)
        {
            hash = Mix(hash, next);
        }

        buffer.Release();
        for (int? rest = collisions; rest > 0; rest >>= 8)
        {
            hash = Mix(hash, unchecked((byte)rest.Value));
        }

        return HashText.Of(hash);
    }

    /// <summary>The Deployment's name is cut if it leaves no space for the hash.</summary>
    public static string NameOf(string deployment, string hash) =>
        $"{deployment[..Math.Min(deployment.Length, NameLengthMax - 1 - hash.Length)]}-{hash}";

    /// <summary>FNV-1a.</summary>
    private static uint Mix(uint hash, byte next) => unchecked((hash ^ next) * 16777619);

    private static ObjectMeta WithoutHash(PodTemplateSpec template)
    {
        ObjectMeta copy = template.Metadata.Clone();
        copy.Labels?.Remove(HashLabel);
        return copy;
    }
}
