using System.Runtime.CompilerServices;

// P/Invoke arguments must be blittable, so that the calls are compiled ahead of time and not at their first use.
[assembly: DisableRuntimeMarshalling]
