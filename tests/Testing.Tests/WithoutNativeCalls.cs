using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Keelson.Testing.Tests;

/// <summary>Goal: a test cluster needs only what .NET has on every system. Here any native call fails.</summary>
[SetUpFixture]
public sealed class WithoutNativeCalls
{
    public static ConcurrentQueue<string> Attempts { get; } = [];

    [OneTimeSetUp]
    public void Forbid()
    {
        foreach (string file in Directory.GetFiles(TestContext.CurrentContext.TestDirectory, "Keelson.*.dll"))
        {
            NativeLibrary.SetDllImportResolver(Assembly.Load(AssemblyName.GetAssemblyName(file)), (library, _, _) =>
            {
                Attempts.Enqueue(Environment.StackTrace);
                throw new DllNotFoundException(library);
            });
        }
    }
}
