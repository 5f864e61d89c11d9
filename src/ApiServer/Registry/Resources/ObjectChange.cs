using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// Computes the new object from the stored one, or refuses. Called again if the object has changed meanwhile.
/// </summary>
/// <param name="before">The stored object with its resourceVersion; must not be changed.</param>
/// <returns>A new object. If it has a resourceVersion, the update applies to that version only.</returns>
internal delegate ApiResult<KubernetesObject> ObjectChange(KubernetesObject before);
